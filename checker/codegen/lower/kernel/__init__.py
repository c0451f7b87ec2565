"""Code generation infrastructure: scalar expressions, values, frames and the source writer."""
