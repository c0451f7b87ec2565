// The diagram of a trace: marks the selected step, keeps it in view, and fades the steps that were not asked for.

const diagram = {
  boxes: new Map(), // the drawing of each step
  heads: null, // the names of the processes

  open(figure) {
    $("stage").replaceChildren(figure);
    this.boxes = new Map([...figure.querySelectorAll("[data-step]")].map((box) => [Number(box.dataset.step), box]));
    for (const [number, box] of this.boxes) box.onclick = () => viewer.select(() => number);
    this.heads = figure.querySelector(".heads");
    $("viewer").classList.toggle("without-processes", !this.heads);
    // A wide diagram shrinks while its text can be read, and then scrolls.
    for (const drawing of figure.querySelectorAll("svg")) drawing.style.minWidth = `${0.75 * drawing.viewBox.baseVal.width}px`;
  },

  show(step) {
    for (const [number, box] of this.boxes) box.classList.toggle("chosen", number === step);
    if (!this.boxes.get(step)?.matches(":hover")) this.reveal();
    this.dim();
  },

  reveal() {
    const box = this.boxes.get(viewer.step);
    if (box) reveal($("stage"), box, 16, this.heads ? 20 : 0);
    else $("stage").scrollTop = 0;
    this.pinHeads();
  },

  dim() {
    const past = $("past").checked && this.causalPast();
    const isAside = (number) => Boolean((past && !past.has(number)) || (following.steps && !following.steps.includes(number)));
    for (const [number, box] of this.boxes) box.classList.toggle("aside", isAside(number));
    for (const arrow of $("stage").querySelectorAll("[data-sent]")) {
      const ends = [arrow.dataset.sent, arrow.dataset.ended].filter(Boolean).map(Number);
      arrow.classList.toggle("aside", ends.some(isAside));
    }
  },

  // The steps that happened before the selected one (Lamport).
  causalPast() {
    const past = new Set([viewer.step]);
    for (const number of past) for (const cause of viewer.sheet.steps[number].causes) past.add(cause);
    return past;
  },

  pinHeads() {
    const drawing = this.heads?.ownerSVGElement;
    const box = drawing?.getBoundingClientRect();
    if (!box?.width) return;
    const scale = box.width / drawing.viewBox.baseVal.width;
    const hidden = ($("stage").getBoundingClientRect().top - box.top) / scale - this.heads.getBBox().y;
    this.heads.setAttribute("transform", `translate(0 ${Math.max(0, hidden)})`);
  },
};

$("stage").addEventListener("scroll", () => diagram.pinHeads(), { passive: true });
addEventListener("resize", () => diagram.pinHeads());
addEventListener("beforeprint", () => diagram.heads?.removeAttribute("transform"));
$("past").onchange = () => viewer.sheet && diagram.dim();
