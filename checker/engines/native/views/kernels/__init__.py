"""The kernels of walks by views. They read all sizes of a model from the archive, and call its code by address."""
