----------------------------- MODULE ZenBounded -----------------------------
(* ZenWithTerms.tla, as cases/published/zen.py restates it. The bounds of   *)
(* its Toolbox model are constants here, so that they can be lowered.       *)
EXTENDS ZenWithTerms
CONSTANTS TermLimit, VersionLimit, InitialVersionLimit, MessageLimit

BoundedTerms == 0..TermLimit
BoundedVersions == 0..VersionLimit
BoundedInitialVersions == 0..InitialVersionLimit
HasFewMessages == Cardinality(messages) <= MessageLimit
Symmetry == Permutations(Nodes) \cup Permutations(Values)
=============================================================================
