"""On a network that loses no message, every credit comes back."""

from quorate.models.language import Fifo

from .leak_with_backlog import Link


class Fixed(Link):
    network = Fifo()
