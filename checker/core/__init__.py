"""Types and algorithms shared by all engines: limits, statistics, symmetry, counterexamples and results."""

from ..runtime.stop import COMPLETED, INTERRUPTED, LimitExceeded, Stop, StopReason, run_until_stopped
from .ceiling import Ceiling
from .confirmation import check_transition, confirm_failure, confirm_violation, first_violation
from .counterexample import reconstruct_trace, verify_and_explain
from .coverage import ANY, Coverage, Parameters, PartialSearch
from .failures import ModelFailed, NotSymmetric, SelfCheckFailed
from .finding import Finding, Findings, StopSearch, assertion_place, erase_loops, failed_step
from .graph import state_graph
from .induction import build_cti
from .limits import Limits
from .options import Options, Problem, WalkOptions
from .reduction import NotReducible, Reduction, UnsoundReduction, is_send_only, require_stuttering, without_messages
from .report import FinishedRun, Runner
from .result import Doubt, Result, Usage, Verdict, Violation
from .scale import Scale
from .send_only import saturate_network
from .start_state import StartState, TracePrefix
from .statistics import Level, Progress, ShardUsage, Statistics
from .symmetry import Symmetry, symmetry_of
from .unbounded import unbounded_network
from .vacuity import explain_no_transitions, no_initial_state
from .verdict import decide
