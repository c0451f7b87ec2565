"""The engine for external nodes: searches and walks over tables of the transitions that the real code has taken."""
