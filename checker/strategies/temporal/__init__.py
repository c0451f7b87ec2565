"""The check of temporal properties: state graphs, fair cycles and the effects of bounds."""
