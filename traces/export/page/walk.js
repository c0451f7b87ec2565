// The explorer's state: a walk, and the step of it that is selected. The address has both, as in `#walk=0.3.12&step=1`.
//
// Every input becomes a task in one queue, and a task reads the state only when its turn comes. So a key that is pressed
// while the server works still counts, and no answer can overtake another.

const walk = {
  numbers: [], // that of the initial state, and then of each step
  version: 0, // counts the changes of the walk and of the selected step
  inspection: null, // the promise of what can be done at the selected step
  inspecting: new AbortController(),
  queue: Promise.resolve(),

  // The walk up to the selected step.
  get here() { return this.numbers.slice(0, viewer.step + 1); },

  enqueue(task) {
    this.queue = this.queue.then(task).catch(showProblem);
  },

  async load(text, step = Infinity) {
    const answer = await ask("walk", { walk: text });
    await pointer.released;
    this.numbers = answer.walk.split(".");
    $("problem").hidden = true;
    $("command").textContent = walkCommand(this.numbers);
    for (const link of document.querySelectorAll("a.keep")) {
      link.href = `keep?${new URLSearchParams({ walk: answer.walk, format: link.dataset.format })}`;
    }
    const figure = new DOMParser().parseFromString(answer.drawing, "text/html").querySelector("figure");
    viewer.open(answer.sheet, document.importNode(figure, true), step);
  },

  // Go to the end of another walk. The browser's back button returns to this one.
  async go(numbers) {
    await this.load(numbers.join("."));
    history.pushState(null, "", this.address());
    this.inspect();
  },

  // Go forward from the selected step. If the walk has these steps already, it keeps those after them too.
  async advance(numbers) {
    if (numbers.every((number, position) => String(number) === this.numbers[position])) this.select(numbers.length - 1);
    else await this.go(numbers);
  },

  select(step) {
    viewer.show(step);
    this.settle();
  },

  settle() {
    history.replaceState(null, "", this.address());
    this.inspect();
  },

  address() {
    return `#walk=${this.numbers.join(".")}${viewer.step === viewer.last ? "" : `&step=${viewer.step}`}`;
  },

  // The queue does not wait for this, so that the arrow keys stay quick.
  inspect() {
    const version = ++this.version;
    const here = this.here;
    setEnabled($("back"), viewer.step > 0);
    this.inspecting.abort();
    this.inspecting = new AbortController();
    this.inspection = ask("here", { walk: here.join(".") }, this.inspecting.signal);
    this.inspection.then(async (inspection) => {
      await pointer.released;
      if (version === this.version) showInspection(inspection, here);
    }).catch(showProblem);
  },

  followAddress() {
    const address = new URLSearchParams(location.hash.slice(1));
    this.enqueue(async () => {
      try {
        await this.load(address.get("walk") ?? "", address.has("step") ? Number(address.get("step")) : Infinity);
        this.settle();
      } catch (error) {
        // The address stays, so that its owner can correct it. A page that is still empty gets the initial state.
        if (!viewer.sheet) {
          await this.load("");
          this.inspect();
        }
        throw error;
      }
    });
  },
};

// A click is lost if its element is replaced between the press and the release.
const pointer = { released: Promise.resolve() };
addEventListener("pointerdown", ({ target }) => {
  if (!target.closest(".move, .step, .line")) return;
  pointer.released = new Promise((resolve) => {
    const listening = new AbortController();
    const release = () => {
      listening.abort();
      setTimeout(resolve); // after the click
    };
    for (const name of ["pointerup", "pointercancel", "contextmenu"]) addEventListener(name, release, { signal: listening.signal });
  });
});

viewer.select = (choose) => walk.enqueue(() => viewer.sheet && walk.select(choose(viewer.step)));
addEventListener("hashchange", () => walk.followAddress());
