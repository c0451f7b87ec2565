"""The state graph, and the search for fair cycles in it.

Cycles allow no reduction. Each engine builds the graph, and the same kernels search it.
"""
