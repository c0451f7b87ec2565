"""The kernels that build a state graph and search it."""
