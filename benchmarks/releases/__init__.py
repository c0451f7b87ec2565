"""The comparison of two builds' verdicts, which shows the bugs that a release would lose."""
