"""Phase lanes: coloured bands behind the steps, labelled so that they do not rely on colour."""

from __future__ import annotations

from ....models.language.phases import PHASES, Phase
from ...explanation.phases import PHASE_MEANINGS
from ..canvas import CHAR_WIDTH, LINE_HEIGHT, Element, add
from .columns import MARGIN

LABEL_WIDTH = max(map(len, PHASES)) * CHAR_WIDTH + MARGIN

LEGEND_WIDTH = LABEL_WIDTH + max(map(len, PHASE_MEANINGS.values())) * CHAR_WIDTH + 2 * MARGIN


def draw_legend(parent: Element, top: float) -> float:
    """Draw each phase's colour and meaning, and return the legend's bottom edge."""
    legend = add(parent, "g", class_="legend")
    add(legend, "text", "protocol phases", class_="title", x=9, y=top + 8)
    top += LINE_HEIGHT
    for phase, meaning in PHASE_MEANINGS.items():
        draw_lane(legend, phase, (0, LABEL_WIDTH + 4), (top, top + LINE_HEIGHT + 6))
        add(legend, "text", meaning, class_="change", x=LABEL_WIDTH + MARGIN, y=top + LINE_HEIGHT)
        top += LINE_HEIGHT + 6
    return top


def draw_lane(parent: Element, phase: Phase, across: tuple[float, float], down: tuple[float, float]) -> None:
    """Draw a band in the phase's colour, with its name in the corner."""
    (left, right), (top, bottom) = across, down
    lane = add(parent, "g", class_=f"phase {phase}")
    add(lane, "path", d=f"M{left:.0f},{top:.0f} H{right:.0f} V{bottom:.0f} H{left:.0f} z")
    add(lane, "line", x1=left + 2, x2=left + 2, y1=top, y2=bottom)
    add(lane, "text", phase, x=left + 9, y=top + LINE_HEIGHT)
