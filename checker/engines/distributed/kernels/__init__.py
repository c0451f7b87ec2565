"""The kernels of a shard."""
