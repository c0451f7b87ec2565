"""Semaphores, pools and queues whose types name their limit."""
