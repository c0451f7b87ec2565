"""What a reader is told about a trace besides its steps: causes, guards, operations and phases."""
