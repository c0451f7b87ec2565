"""A storage class that cannot mean what it says is an error at the field's line."""

import pytest

from quorate.models.language import Crash, ModelError, Process, Protocol, durable, shared, volatile


def test_a_process_cannot_have_a_shared_field():
    with pytest.raises(ModelError) as raised:

        class Node(Process):
            term: bool = durable(False)
            lock: bool = shared(False)

    assert raised.value.code == "storage-class"
    assert raised.value.place.source().strip() == "lock: bool = shared(False)"


def test_a_process_cannot_inherit_a_shared_field():
    class Locking:
        held: bool = shared(False)

    with pytest.raises(ModelError) as raised:

        class Node(Locking, Process):
            pass

    assert raised.value.place.source().strip() == "held: bool = shared(False)"


def test_a_protocol_with_crashes_cannot_have_a_volatile_field():
    class Steady(Protocol):
        cached: bool = volatile(False)

    with pytest.raises(ModelError) as raised:

        class Crashing(Steady):
            faults = (Crash(1),)

    assert raised.value.code == "storage-class"
    assert raised.value.place.source().strip() == "cached: bool = volatile(False)"
