"""The kernels of recovery. They are the same for every model, and call its steps by their address."""
