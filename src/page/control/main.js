// main.js - signing in and out, and the start.

// `wrong` is what to say when the server does not know the caller.
async function signIn(body, wrong, problem = byId("sign-in-problem")) {
  setText(problem, "");
  const answer = await api("POST", "/session", body);
  noteDatabaseError(answer);
  if (answer.error) {
    const wait = `Too many attempts. Try again in ${count(Number(answer.retryAfter), "second")}.`;
    setText(problem, { "sign-in": wrong, wait }[answer.error] || sentence(answer.text));
  } else if (model.me) {
    location.reload(); // nothing of the account before stays in the page
  } else {
    frame.hasDeadLink = false;
    connect();
  }
  return answer;
}

// A link that is used up does no harm where its session is still there.
async function useToken(token) {
  disconnect(model.status);
  const { error } = await signIn({ token }, "This link is no longer valid. Ask an admin for a new one.");
  if (error === "no-answer") {
    disconnect("lost");
    server.timer = setTimeout(useToken, Math.max(...RECONNECT_MS), token);
  } else if (error) {
    frame.hasDeadLink = true;
    connect();
  }
}

// Returns whether the address was a link. Its token does not stay in the address.
function followLink() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token")?.split(/[/?#]/)[0]; // a kiosk may append to it
  if (token) {
    history.replaceState(null, "", location.pathname + location.search);
    useToken(token);
  }
  wantRender();
  return Boolean(token);
}

function listenToForm(form) {
  const { account, password, stay, panel } = form.elements;
  stay.addEventListener("change", () => {
    panel.parentNode.hidden = !stay.checked;
    panel.required = stay.checked;
  });
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    signIn({ name: account.value.trim(), password: password.value, ...(stay.checked && { panel: panel.value }) }, "Incorrect username or password.");
    password.value = "";
    password.focus();
  });
}

function startPage() {
  byId("too-old").remove();
  setStyle(document.body, "--sidebar-width", SIDEBAR_PX + "px");
  buildThemeChoice();
  onPressOf(byId("repair"), openSetupPage);
  byId("sign-out").addEventListener("click", pressSignOut);
  listenToForm(byId("sign-in").firstElementChild);
  byId("recovery-form").addEventListener("submit", async (event) => {
    event.preventDefault();
    if (!(await signIn({ recovery_code: event.target.elements.code.value }, "", byId("recovery-problem"))).error) {
      event.target.reset();
    }
  });
  addEventListener("hashchange", followLink);
  addEventListener("resize", wantRender);
  addEventListener("click", ({ target }) => closePopups(target.closest("a, button") ? null : target.closest(".popup")));
  addEventListener("keydown", (event) => {
    if (event.key === "Escape" && document.querySelector(".popup[open]")) {
      closePopups();
    } else if (!document.querySelector("dialog[open]")) { // a dialog loses the focus when its focused button is hidden
      frame.shown?.key?.(event);
    }
  });
  document.addEventListener("visibilitychange", () => model.status === "signed-out" || frame.activity || connect());
  addEventListener("pagehide", () => frame.activity?.abandon());
  wantBatch(SLOW_START_MS);
  setInterval(noticeSleep, 500);
  if (!followLink()) {
    connect();
  }
}

// A browser that lacks these, or cannot read this script, keeps the sentence in index.html.
if (window.HTMLDialogElement && CSS.supports("aspect-ratio", "1")) {
  startPage();
}
