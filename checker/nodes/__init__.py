"""The real code behind external processes: programs and Python functions that answer request lines."""
