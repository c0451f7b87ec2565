"""Re-execution of a trace: before it is reported, while it is shrunk, and on a model that has changed."""
