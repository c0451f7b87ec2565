"""What a user asks: the request of a check, and the options that its fields declare."""
