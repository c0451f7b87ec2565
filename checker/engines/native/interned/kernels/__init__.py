"""The kernels that implement `packed_steps` on interned states."""
