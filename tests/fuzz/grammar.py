"""The typed grammar of generated models.

A row is `type  weight  source`. `<type>` in the source is a hole for an expression of that type. Capital letters are
type variables: `T` and `U` stand for any value, `E` for a set element, `K` for a map key and `O` for an ordered value.
`<@name>` is filled by that method of `generator.Generator`, for constructs that bind or look up names.

Besides the types of values there are `iter` (an iterable with an order), `each` (any iterable), `sized`, `dict` (may
lack keys), `change` (what follows a list, set or dict to change it in place), `pattern`, `test` (a condition), `index`
(an int that is usually in range) and `stmt`. `mset` is a `set` and `mdict` a `dict` field. `senders` and `enough` are
a set and a guard that use `heard`. Rows with small weights are valid Python that the front end may reject, or that
often raises.
"""

import ast
import re
from functools import cache
from typing import NamedTuple

LITERALS = """
int        3   0
int        4   1
int        3   2
int        1   3
int        1   (-1)
int        1   LIMIT
index      3   0
index      2   1
index      1   2
bool       1   True
bool       1   False
test       1   <bool>
role       1   Role.A
role       1   Role.B
role       1   Role.C
symbol     1   Value.nth(0)
symbol     1   Value.nth(1)
ref        1   <@identity>
entry      1   Entry(<index>, <bool>)
vote       1   Vote(<index>)
phase      1   Phase.LOW
phase      1   Phase.MID
phase      1   Phase.TOP
word       1   "yes"
word       1   "no"
word       1   "maybe"
ballot     2   Ballot(<index>, <phase>)
ballot     1   FIRST
list[T]    2   [<T>, <T>]
list[T]    1   [<T>]
mset[E]    1   {<E>, <E>}
mdict[K,T] 1   {<K>: <T>}
keys[phase]   1   Phase
keys[word]    1   ("yes", "no", "maybe")
union      1   <entry>
union      1   <vote>
opt[T]     1   (<T> if <bool> else None)
pair[T,U]  1   (<T>, <U>)
seq[T]     1   tuple((<T>, <T>))
set[E]     1   frozenset({<E>})
set[E]     1   {<E>, <E>}
map[K,T]   1   Map({key: <T> for key in <keys[K]>})
dict[K,T]  1   {<K>: <T>}
keys[bool]    1   (False, True)
keys[int]     1   range(3)
keys[role]    1   (Role.A, Role.B, Role.C)
keys[symbol]  1   (Value.nth(0), Value.nth(1))
keys[ref]     1   <@members>
iter[T]    1   <seq[T]>
each[T]    1   <seq[T]>
each[E]    1   <set[E]>
sized[T]   1   <seq[T]>
sized[E]   1   <set[E]>
stmt       1   <@assign>
"""

COMPOUNDS = """
T    3    (<T> if <test> else <T>)
T    6    <@call[T]>
T    2    <@narrow[T]>
T    .5   <seq[T]>[<int>]
T    1    (<T>, <T>, <T>)[<index>]
T    1    (*<seq[T]>, <T>)[-<index>]
T    .5   <pair[T,U]>[0]
T    .5   <pair[U,T]>[-1]
T    2    <map[K,T]>[<K>]
T    .3   <dict[K,T]>[<K>]
T    .5   <@present[T]>
T    .1   only(<each[T]>)
T    .3   only(<each[T]>, default=<T>)
T    .5   max(<iter[T]>, key=<@key[T,O]>, default=<T>)
T    .5   min(<T>, <T>, key=<@key[T,O]>)
O    1    max(<O>, <O>)
O    1    min(<O>, <O>, <O>)
O    .5   min(<O>, <@present[O]>)
O    .5   max(<@call[O]>, <O>)
O    .5   max(<each[O]>)
O    1    max(<each[O]>, default=<O>)
O    1    min(<each[O]>, default=<O>)
T    2    <list[T]>[<index>]
T    1    <mdict[K,T]>[<K>]
T    2    <mdict[K,T]>.get(<K>, <T>)
T    .3   <map[K,T]>.get(<K>, <T>)
T    1    <@take[T]>
T    1    <@walrus[T]>
T    1    next((<@comprehension[iter,T]>), <T>)
T    .2   next(iter(<seq[T]>))
T    1    (<opt[T]> or <T>)
T    .7   (<T> and <T>)
T    .5   (<opt[T]> or <T> or <T>)
T    .5   next(filter(<@key[T,test]>, <iter[T]>), <T>)
T    .3   next(filter(None, <iter[opt[T]]>), <T>)
T    .3   max(<iter[pair[O,T]]>, key=itemgetter(0), default=(<O>, <T>))[1]
opt[T]  1  (<opt[T]> and <T>)
opt[T]  2  <mdict[K,T]>.get(<K>)
opt[T]  1  next((<@comprehension[iter,T]>), None)

list[T]  4   <list[T]>.copy()
list[T]  4   list(<iter[T]>)
list[T]  4   [<@comprehension[iter,T]>]
list[T]  2   (<list[T]> + <list[T]>)
list[T]  1   (<list[T]> * <index>)
list[T]  .5  (<index> * <list[T]>)
list[T]  2   <list[T]>[<int>:<int>]
list[T]  1   <list[T]>[::-1]
list[T]  2   [<T>, *<iter[T]>]
list[T]  1   (<list[T]> if <test> else [])
list[T]  1   deepcopy(<list[T]>)
list[T]  2   sorted(<iter[T]>, key=<@key[T,O]>)
list[T]  1   sorted(<iter[T]>, key=<@key[T,O]>, reverse=True)
list[O]  2   sorted(<each[O]>, reverse=True)
list[int]  2  STEPS
list[entry]  3  sorted(<iter[entry]>, key=attrgetter("done", "weight"))
mset[int]  2  EVEN
mdict[int,int]  2  WEIGHTS
mset[E]  4   <mset[E]>.copy()
mset[E]  4   set(<each[E]>)
mset[E]  3   {<@comprehension[each,E]>}
mset[E]  2   (<mset[E]> | <set[E]>)
mset[E]  2   (<mset[E]> - <mset[E]>)
mset[E]  1   <mset[E]>.union(<each[E]>)
mset[E]  1   set().union(<each[E]>, *<iter[set[E]]>)
mdict[K,T]  4  <mdict[K,T]>.copy()
mdict[K,T]  1  dict(<mdict[K,T]>)
mdict[K,T]  3  {<K>: <T>, <K>: <T>}
mdict[K,T]  3  {<@entries[sized,K,T]>}
mdict[K,T]  2  (<mdict[K,T]> | <mdict[K,T]>)
mdict[K,T]  1  {**<mdict[K,T]>, <K>: <T>}
mdict[K,T]  1  dict(zip(<iter[K]>, <iter[T]>))
mdict[K,T]  .5 dict.fromkeys(<each[K]>, <T>)
mdict[K,T]  1  (<mdict[K,T]> if <test> else {})
phase    3  Phase(<index>)
phase    6  <ballot>.phase
ballot   9  Ballot(<index>, <phase>)
ballot   2  Ballot(*<ballot>)
ballot   3  <ballot>._replace(number=<index>)

int  1    (<phase> + <int>)
int  .5   <role>.value
int  1    <ballot>[0]
int  1    <list[T]>.index(<T>)
int  .5   (*<seq[T]>, <T>).index(<T>, <int>)
int  .2   <list[T]>.index(<T>, <int>, <int>)
int  1    (<int> + <bool>)
int  .5   (<bool> - <bool>)
int  .5   Term(<int>)
int  .5   <vote>.MOST
int  .5   WEIGHTS.get(<int>, <int>)
int  1    Counter(<each[K]>)[<K>]
int  .5   max(Counter(<each[K]>).values(), default=0)
int  .5   sum(<@pairs[E]>)
int  1    <union>.size(<int>)
int  .5   <entry>.weight
int  1    (<int> or <int>)
int  .5   divmod(<int>, 3)[1]
int  4    (<int> + <int>)
int  4    (<int> - <int>)
int  2    (<int> * <int>)
int  1    (<int> // <int>)
int  1    (<int> % <int>)
int  1    (<int> // 2)
int  1    (<int> % -3)
int  1    (-<int>)
int  1    abs(<int>)
int  1    int(<bool>)
int  6    len(<sized[T]>)
int  .4   len(tuple(<set[E]>))
int  3    sum(<each[int]>)
int  2    sum(<each[bool]>)
int  2    <seq[T]>.count(<T>)
int  1    <seq[T]>.count(<opt[T]>)
int  1    <entry>.term
int  1    <union>.term
int  1    rank(<ref>)
index  4  (<int> % 3)
index  1  <int>

bool  3   (not <test>)
bool  1   bool(<test>)
bool  3   (<bool> and <bool>)
bool  3   (<bool> or <bool>)
bool  4   (<T> == <T>)
bool  2   (<T> != <T>)
bool  1   (<opt[T]> == <T>)
bool  .3  (<map[K,T]> == every(<T>))
bool  .5  (<sized[T]> == <sized[T]>)
bool  .3  (<view[T]> != <view[T]>)
bool  2   (<opt[T]> is None)
bool  1   (<role> is not <role>)
bool  .3  (<opt[T]> is <opt[T]>)
bool  2   (<O> < <O>)
bool  2   (<O> >= <O>)
bool  1   (<int> <= <int> < <int>)
bool  1   (<int> > <int> != <int>)
bool  3   (<T> in <sized[T]>)
bool  1   (<opt[T]> not in <seq[T]>)
bool  1   (<opt[E]> in <set[E]>)
bool  1   (<T> in (<T>, <T>))
bool  1   (<set[E]> <= <set[E]>)
bool  1   (<set[E]> > <set[E]>)
bool  .5  <set[E]>.issubset(<set[E]>)
bool  .5  <set[E]>.issuperset(<set[opt[E]]>)
bool  .5  <set[E]>.isdisjoint(<set[E]>)
bool  .5  <set[E]>.isdisjoint({<opt[E]>})
bool  3   all(<each[bool]>)
bool  3   any(<each[bool]>)
bool  1   any(<each[T]>)
bool  .5  all(<each[opt[T]]>)
bool  1   any(<@pairs[E]>)
bool  .5  any(<@bound_item[T]>)
bool  1   (<bool> | <bool>)
bool  1   (<bool> & <bool>)
bool  .5  (<bool> ^ <bool>)
bool  1   <entry>.done
bool  1   isinstance(<union>, Entry)
bool  1   <@quorum>
bool  1   (<opt[K]> in <mdict[K,T]>)
bool  .5  (<phase> > <int>)
bool  .5  (<ballot> <= (<int>, <phase>))
bool  .5  (<word> in ("yes", "no"))
bool  1   <@compare_contents>
bool  .2  (<list[T]> == <seq[T]>)
test  4   <T>
test  3   <opt[T]>
test  .3  <view[T]>
test  1   <list[T]>
test  1   <mdict[K,T]>
test  12  <bool>
test  1   <seq[T]>
test  1   <set[E]>
test  .1  <iter[T]>
test  1   (<test> and <test>)
test  1   (<test> or <test>)

symbol  5  Value.nth(<int> % 2)
symbol  1  Value.nth(<int>)
entry   6  Entry(<index>, <bool>)
entry   3  Entry(done=<bool>, term=<index>)
entry   3  replace(<entry>, term=<index>)
entry   2  Entry(*(<index>, <bool>))
entry   3  replace(<entry>, done=<bool>)
vote    9  Vote(<index>, <opt[role]>)
vote    3  replace(<vote>, role=None)
union   9  (<entry> if <test> else <vote>)
opt[T]     6  (None if <test> else <T>)
opt[T]     1  only(<each[T]>, default=None)
opt[O]     4  max(<each[O]>, default=None)
opt[role]  4  <vote>.role
pair[T,U]  20 (<T>, <U>)
seq[opt[T]]  4  (*<seq[T]>, None)
set[opt[E]]  4  (<set[E]> | {None})

seq[T]  9   tuple(<iter[T]>)
seq[T]  3   (<seq[T]> + <seq[T]>)
seq[T]  3   (<seq[T]> + (<T>,))
seq[T]  2   (<T>, *<iter[T]>)
seq[T]  1   (<seq[T]> * <index>)
seq[T]  2   <seq[T]>[<int>:]
seq[T]  2   <seq[T]>[:<int>]
seq[T]  2   <seq[T]>[<int>:<int>]
seq[T]  .3  <seq[T]>[:<opt[int]>]
seq[T]  1   (<seq[T]> if <test> else ())
seq[T]  1   ((<T>,) if <test> else (<T>, <T>))
seq[E]  .3  tuple(<set[E]>)

set[E]  5   frozenset(<each[E]>)
set[E]  8   {<@comprehension[each,E]>}
set[E]  4   {<E>, <E>}
set[E]  1   {*<each[E]>, <E>}
set[E]  3   (<set[E]> | <set[E]>)
set[E]  2   (<set[E]> & <set[E]>)
set[E]  2   (<set[E]> - <set[E]>)
set[E]  1   (<set[E]> ^ <set[E]>)
set[E]  1   (<set[E]> - {<opt[E]>})
set[E]  .5  <set[E]>.union(<set[E]>)
set[E]  .5  <set[E]>.intersection(<set[E]>)
set[E]  .5  <set[E]>.intersection(*<iter[set[E]]>)
set[E]  .5  <set[E]>.difference(<each[E]>, <set[E]>)
set[E]  .5  <set[E]>.difference({<opt[E]>})
set[E]  .5  <set[E]>.symmetric_difference(<set[E]>)
set[E]  1   (<set[E]> if <test> else frozenset())
set[ref]  5   <@members>
set[ref]  20  <@peers>

map[K,T]   12  (<map[K,T]> | <dict[K,T]>)
map[K,T]   2   (<map[K,T]> | <map[K,T]>)
map[K,T]   6   Map({<@entries[keys,K,T]>})
map[K,T]   .5  Map(<dict[K,T]>)
dict[K,T]  4   {<K>: <T>}
dict[K,T]  3   {<K>: <T>, <K>: <T>}
dict[K,T]  2   {<@entries[sized,K,T]>}
dict[K,T]  1   {<@comprehension[iter,K,T]>}
dict[K,T]  1   (<dict[K,T]> | <dict[K,T]>)

iter[T]    6   <seq[T]>
iter[T]    2   (<T>, <T>)
iter[T]    4   <list[T]>
iter[T]    5   (<@comprehension[iter,T]>)
iter[T]    1   [<@comprehension[iter,T]>]
iter[T]    2   reversed(<seq[T]>)
iter[O]    3   sorted(<each[O]>)
iter[int]  1   sorted(<each[int]>, reverse=True)
iter[int]  3   range(<index>)
iter[int]  2   range(<int>, <int>)
iter[int]  1   range(<int>, <int>, -1)
iter[int]  .5  range(<int>, <int>, <int>)
iter[pair[T,U]]    9  zip(<iter[T]>, <iter[U]>)
iter[pair[T,U]]    2  zip(<iter[T]>, <iter[U]>, strict=True)
iter[pair[T,U]]    .3 zip(<iter[T]>, <iter[U]>, strict=<bool>)
iter[pair[T,T]]    6  pairwise(<iter[T]>)
iter[pair[T,T]]    6  combinations(<iter[T]>, 2)
iter[pair[T,T]]    2  permutations(<iter[T]>, 2)
iter[T]    .5  filter(None, <iter[T]>)
iter[T]    .3  (b for _, b in combinations(<iter[T]>, 2))
iter[T]    .3  (a for a, _ in pairwise(<iter[T]>))
iter[pair[int,T]]  9  enumerate(<iter[T]>)
iter[pair[int,T]]  4  enumerate(<iter[T]>, start=<int>)
each[T]    4   <iter[T]>
each[T]    4   <sized[T]>
each[T]    5   (<@comprehension[each,T]>)
sized[T]   4   <seq[T]>
sized[E]   5   <set[E]>
sized[T]   2   <view[T]>
sized[T]   2   <list[T]>
sized[E]   2   <mset[E]>
sized[K]   2   <mdict[K,T]>
sized[K]   .5  <map[K,T]>
sized[K]   .5  <dict[K,T]>
sized[O]   .5  sorted(<each[O]>)
sized[int] 1   range(<int>)
view[T]          4   <map[K,T]>.values()
view[T]          1   <dict[K,T]>.values()
view[K]          1   <map[K,T]>.keys()
view[T]          3   <mdict[K,T]>.values()
view[K]          1   <mdict[K,T]>.keys()
view[pair[K,T]]  8   <mdict[K,T]>.items()
view[pair[K,T]]  12  <map[K,T]>.items()

stmt  6   <@declare>
stmt  6   <@assign>
stmt  6   <@update>
stmt  1.5 <@declare_uniform>
stmt  3   <@alias>
stmt  2   <@unpack>
stmt  4   <@branch>
stmt  2   <@declare_in_branches>
stmt  5   <@loop>
stmt  2   <@jump>
stmt  2   <@perform>
stmt  16  <@mutate>
stmt  3   <@match>
stmt  2   <@repeat>
stmt  3   <@change_items>
stmt  1   <@tally>
stmt  1   <@filtered_copy>
stmt  1   <@running_extreme>
stmt  1   <@search>
stmt  1   <@unpack_star>
stmt  1.5 <@nested_function>
stmt  .7  <@guard>
stmt  .7  <@send>
stmt  12  <@sync>
stmt  .3  assert <test> or <test>
stmt  .7  <@fail>
stmt  1   <@count>
stmt  .7  <@queue>
stmt  .7  <@witness>

senders[T]  4  heard(self, Note(<T>))
senders[T]  1  heard(self, Note)
senders[T]  2  heard(self, Note, where=lambda note: note.item != <T>)
senders[T]  2  heard(self, Note, where=<@pattern_of[T]>)
senders[T]  1  (<senders[T]> | <senders[T]>)
senders[T]  1  (<senders[T]> & <set[ref]>)
senders[T]  .5 (<senders[T]> if <test> else <set[ref]>)
enough[T]   4  (len(<senders[T]>) > <index>)
enough[T]   3  (<ref> in <senders[T]>)
enough[T]   2  <senders[T]>
enough[T]   2  self.is_quorum(<senders[T]>)
enough[T]   1  (<set[ref]> <= <senders[T]>)
enough[T]   1  (sum(1 + rank(voter) for voter in <senders[T]>) > <index>)
enough[T]   1  any(voter != <ref> for voter in <senders[T]>)
enough[T]   1  (<test> or <enough[T]>)
enough[T]   1  (<enough[T]> and <test>)

update[int]        3  += <int>
update[int]        1  -= <int>
update[int]        1  *= <int>
update[int]        1  %= 2
update[int]        1  += <bool>
update[bool]       1  |= <bool>
update[bool]       1  &= <bool>
update[seq[T]]     3  += (<T>,)
update[seq[T]]     1  += <seq[T]>
update[set[E]]     3  |= <set[E]>
update[set[E]]     1  -= <set[E]>
update[set[E]]     1  &= <set[E]>
update[set[E]]     1  ^= {<E>}
update[map[K,T]]   1  |= <dict[K,T]>
update[dict[K,T]]  1  |= <dict[K,T]>
update[list[T]]    3  += <list[T]>
update[list[T]]    1  += <seq[T]>
update[list[T]]    .5 *= <index>
update[mset[E]]    3  |= <set[E]>
update[mset[E]]    1  -= <mset[E]>
update[mdict[K,T]] 1  |= <mdict[K,T]>

change[list[T]]  5   {}.append(<T>)
change[list[T]]  2   {}.extend(<iter[T]>)
change[list[T]]  2   {}.insert(<int>, <T>)
change[list[T]]  1   {}.pop()
change[list[T]]  1   {}.pop(<int>)
change[list[T]]  1   {}.remove(<T>)
change[list[T]]  1   {}.reverse()
change[list[T]]  .5  {}.clear()
change[list[O]]  1   {}.sort()
change[list[T]]  1   {}.sort(key=<@key[T,O]>, reverse=True)
change[list[T]]  3   {}[<index>] = <T>
change[list[T]]  1   {}[<int>] = <T>
change[list[T]]  1   {}[0], {}[-1] = {}[-1], {}[0]
change[list[T]]  1   {}[<int>:<int>] = <iter[T]>
change[list[T]]  1   del {}[<int>]
change[list[T]]  1   del {}[<int>:]
change[list[T]]  1   del {}[<opt[int]>:<int>]
change[mset[E]]  5   {}.add(<E>)
change[mset[E]]  2   {}.discard(<E>)
change[mset[E]]  1   {}.remove(<E>)
change[mset[E]]  1   {}.update(<each[E]>)
change[mset[E]]  1   {}.difference_update(<set[E]>)
change[mset[E]]  .5  {}.intersection_update(<each[E]>)
change[mset[E]]  .5  {}.symmetric_difference_update(<set[E]>)
change[mset[E]]  .5  {}.clear()
change[mdict[K,T]]  6   {}[<K>] = <T>
change[mdict[K,T]]  1   del {}[<K>]
change[mdict[K,T]]  2   {}.pop(<K>, None)
change[mdict[K,T]]  2   {}.setdefault(<K>, <T>)
change[mdict[K,T]]  2   {}.update(<mdict[K,T]>)
change[mdict[K,T]]  .5  {}.clear()
change[map[K,T]]    1   {}[<K>] = <T>

pattern[T]          1  _
pattern[T]          2  <@capture[T]>
pattern[int]        4  1
pattern[int]        2  (0 | -1)
pattern[bool]       4  True
pattern[role]       6  Role.A
pattern[role]       3  (Role.B | Role.C)
pattern[phase]      6  Phase.MID
pattern[word]       6  "yes"
pattern[entry]      6  Entry(<pattern[int]>, done=<pattern[bool]>)
pattern[vote]       6  Vote(role=<pattern[opt[role]]>)
pattern[union]      6  Entry(term=<pattern[int]>)
pattern[union]      6  Vote(<pattern[int]>)
pattern[ballot]     3  Ballot(phase=<pattern[phase]>)
pattern[ballot]     3  (<pattern[int]>, <pattern[phase]>)
pattern[opt[T]]     6  None
pattern[pair[T,U]]  9  (<pattern[T]>, <pattern[U]>)
pattern[seq[T]]     4  (<pattern[T]>, *<@capture[list[T]]>)
pattern[list[T]]    2  []
pattern[list[T]]    4  [*_, <pattern[T]>]
pattern[mdict[bool,T]]  9  {True: <pattern[T]>}
"""

HOLE = re.compile(r"<(@?)(\w[\w,\[\]]*)>")
KEYS = ("int", "bool", "role", "symbol", "ref", "phase", "word")
RECORDS = ("entry", "vote", "union", "ballot")
MUTABLE = ("list", "mset", "mdict")
CONTAINERS = ("opt", "pair", "seq", "set", "map", *MUTABLE)


class Rule(NamedTuple):
    type: tuple
    weight: float
    source: str


@cache
def parse_type(text):
    """Return a type as nested tuples: `set[int]` is `("set", ("int",))`."""
    node = ast.parse(text, mode="eval").body
    if isinstance(node, ast.Name):
        return (node.id,)
    parts = node.slice.elts if isinstance(node.slice, ast.Tuple) else [node.slice]
    return (node.value.id, *(parse_type(ast.unparse(part)) for part in parts))


def admits(variable, type_):
    """Return whether a type variable may stand for a type."""
    head, *parts = type_
    match variable:
        case "K":
            return head in KEYS
        case "O":
            return head in ("int", "bool", "phase", "ballot", "entry", "pair", "seq", "list") and all(
                admits("O", part) for part in parts
            )
        case "E":
            return head in (*KEYS, *RECORDS, "opt", "pair") and all(admits("E", part) for part in parts)
    return head in (*KEYS, *RECORDS, *CONTAINERS)


def _unify(pattern, type_, bindings):
    if pattern[0].isupper():
        return admits(pattern[0], type_) and bindings.setdefault(pattern[0], type_) == type_
    return pattern[0] == type_[0] and all(_unify(p, t, bindings) for p, t in zip(pattern[1:], type_[1:], strict=True))


@cache
def parse_rules(table):
    rows = (line.split(None, 2) for line in table.splitlines() if line)
    return [Rule(parse_type(type_), float(weight), source) for type_, weight, source in rows]


@cache
def find_rules(table, type_):
    """Return the rules of a table that produce a type, each with the bindings of its type variables."""
    return [(rule, bindings) for rule in parse_rules(table) if _unify(rule.type, type_, bindings := {})]
