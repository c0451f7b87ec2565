"""The search of an unbounded network, over tables of local transitions."""
