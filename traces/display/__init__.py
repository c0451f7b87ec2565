"""Text for values and steps, whether they come from a model or from a trace file."""
