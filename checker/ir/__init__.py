"""The typed intermediate representation: what a model says, as a closed set of frozen nodes.

`expressions`, `statements` and `program` have the nodes, `types` what expressions can be; all of it is offered here.
"""

from ...models.language import Place as Place
from .expressions import *
from .fits import *
from .frozen import Node as Node
from .program import *
from .statements import *
from .types import *
from .unions import *
from .walk import *
