"""Analysis of whether a result depends on the order of a set, dict or cluster."""
