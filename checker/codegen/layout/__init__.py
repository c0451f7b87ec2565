"""State layout: values are flattened to cells (one int per scalar), which are packed into 64-bit words."""

from .bitsets import BitSet
from .domains import RepCache, rep_for_domain
from .envelopes import EnvelopeBlock, EnvelopeCodec, Payload
from .errors import NoLayout
from .faults import ByzantineLayout, CrashLayout, FaultLayout, PartitionLayout
from .network import BagLayout, BitStore, ChannelLayout, FifoLayout, NetworkLayout, SetLayout, SlotStore
from .pack import BitField, Packing, RecordPosition
from .reps import ArrayRep, MapRep, OptionalRep, ProductRep, Rep, Scalar, Unit
from .slots import SlotOverflow, SlotRep
from .state import RecordLayout, StateLayout

__all__ = [
    "ArrayRep",
    "BagLayout",
    "BitField",
    "BitSet",
    "BitStore",
    "ByzantineLayout",
    "ChannelLayout",
    "CrashLayout",
    "EnvelopeBlock",
    "EnvelopeCodec",
    "FaultLayout",
    "FifoLayout",
    "MapRep",
    "NetworkLayout",
    "NoLayout",
    "OptionalRep",
    "Packing",
    "PartitionLayout",
    "Payload",
    "ProductRep",
    "RecordLayout",
    "RecordPosition",
    "Rep",
    "RepCache",
    "Scalar",
    "SetLayout",
    "SlotOverflow",
    "SlotRep",
    "SlotStore",
    "StateLayout",
    "Unit",
    "rep_for_domain",
]
