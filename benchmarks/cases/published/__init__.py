"""Published TLA+ specifications, restated in the global style, for the comparison with TLC."""
