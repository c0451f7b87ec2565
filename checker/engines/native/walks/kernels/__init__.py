"""The kernels of random walks. One build of them serves every model."""
