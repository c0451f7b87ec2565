"""From an engine's finding to a trace that the reference semantics has confirmed."""
