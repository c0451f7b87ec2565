"""Worker processes and the resources available to them.

One supervisor starts all workers, because Z3, LLVM, Ray and model code do not poll for cancellation, and Ray exits with
status 1 when it loses its head node. Each runs in a process group that dies and is suspended with its parent. Kernels
run in threads, so the main thread can always handle signals. A dead worker causes a retry or an inconclusive result.
"""

import os

if not hasattr(os, "register_at_fork"):
    raise ImportError("quorate needs Linux or macOS; on Windows, use WSL 2 or a Linux container")
