"""Types and algorithms shared by all engines: limits, statistics, symmetry, counterexamples and results."""

from ..runtime.stop import COMPLETED, INTERRUPTED, LimitExceeded, Stop, StopReason, run_until_stopped
from .ceiling import Ceiling
from .counterexamples.confirmation import check_transition, confirm_failure, confirm_violation, first_violation
from .counterexamples.finding import Finding, Findings, StopSearch, assertion_place, erase_loops, failed_step
from .counterexamples.induction import build_cti
from .counterexamples.reconstruction import reconstruct_trace, verify_and_explain
from .failures import ModelFailed, NotSymmetric, SelfCheckFailed
from .graph import state_graph
from .limits import Limits
from .options import Options, Problem, WalkOptions
from .reduction.dead_messages import (
    NotReducible,
    Reduction,
    UnsoundReduction,
    is_send_only,
    require_stuttering,
    without_messages,
)
from .reduction.send_only import saturate_network
from .results.coverage import ANY, Coverage, Parameters, PartialSearch
from .results.growing_network import unbounded_network
from .results.report import FinishedRun, Runner
from .results.result import Result
from .results.search_result import Doubt, SearchResult, Usage, Verdict, Violation
from .results.vacuity import explain_no_transitions, no_initial_state
from .results.verdict import decide
from .scale import Scale
from .start_state import StartState, TracePrefix
from .statistics import Level, Progress, ShardUsage, Statistics
from .symmetry.canonical import Symmetry, symmetry_of
