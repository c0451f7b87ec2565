"use strict";
// Helpers of every page. A model's text enters the page only as text, never as markup.

const $ = (id) => document.getElementById(id);

// Create an element from strings and other elements.
function element(tag, className, ...children) {
  const created = document.createElement(tag);
  if (className) created.className = className;
  created.append(...children);
  return created;
}

function button(className, caption, onclick) {
  return Object.assign(element("button", className, caption), { type: "button", onclick });
}

// A button with the attribute `disabled` would lose the focus.
function setEnabled(control, isEnabled) {
  control.setAttribute("aria-disabled", !isEnabled);
}

// Scroll a pane as little as shows one of its elements. `scrollIntoView` would also move the page.
function reveal(pane, target, margin = 8, covered = 0) {
  const frame = pane.getBoundingClientRect();
  const box = target.getBoundingClientRect();
  const distance = (before, after) => Math.min(before - margin, Math.max(0, after + margin));
  pane.scrollTop += distance(box.top - frame.top - covered, box.bottom - frame.top - pane.clientHeight);
  pane.scrollLeft += distance(box.left - frame.left, box.right - frame.left - pane.clientWidth);
}

document.addEventListener("click", async ({ target }) => {
  if (!target.matches(".copy")) return;
  const code = target.previousElementSibling;
  try {
    await navigator.clipboard.writeText(code.textContent);
    target.textContent = "Copied";
  } catch {
    getSelection().selectAllChildren(code); // a page that is served without TLS has no clipboard
    target.textContent = "Selected";
  }
  setTimeout(() => { target.textContent = "Copy"; }, 2000);
});
