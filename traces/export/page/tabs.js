// The tabs that choose the pane in the dock. A wide window shows the fixed panes at all times.

const tabs = {
  isWide: matchMedia("(min-width: 1000px)"), // as in viewer.css

  open(name) {
    for (const tab of $("tabs").children) {
      const pane = $(tab.getAttribute("aria-controls"));
      tab.setAttribute("aria-expanded", pane.id === name);
      pane.classList.toggle("open", pane.id === name);
    }
    if (name === "stage") diagram.reveal();
  },

  // Open a pane, or the first docked one if the pane is in view anyway.
  prefer(name) {
    const isInView = this.isWide.matches && $(name).matches(".fixed");
    this.open(isInView ? document.querySelector(".pane.docked").id : name);
  },
};

for (const tab of $("tabs").children) tab.onclick = () => tabs.open(tab.getAttribute("aria-controls"));
tabs.isWide.onchange = () => tabs.prefer(document.querySelector(".pane.open")?.id ?? "stage");
