"""Lower a model's IR to kernels: functions in the low-level Python dialect that is compiled with LLVM."""
