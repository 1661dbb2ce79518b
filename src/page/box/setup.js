// setup.js - the page of a waiting box: sends the code and this device's time, and follows the link.

/**
 * @param {string} code
 * @returns {Promise<{link?: string, error?: string}>}
 */
async function requestNewSite(code) {
  try {
    const response = await fetch("start", { method: "POST", body: JSON.stringify({ code, time: Math.round(Date.now() / 1000) }) });
    return await response.json();
  } catch {
    return { error: "The box did not respond. Check its TV for its address, reload this page and try again." };
  }
}

/** @param {Event} event */
async function submitNewSite(event) {
  const [code, button] = ["code", "start"].map((id) => /** @type {HTMLInputElement} */ (document.getElementById(id)));
  const [progress, problem] = ["progress", "problem"].map((id) => /** @type {HTMLElement} */ (document.getElementById(id)));
  event.preventDefault();
  button.disabled = true;
  progress.textContent = "Starting the site. This can take a minute.";
  problem.textContent = "";
  const reply = await requestNewSite(code.value);
  progress.textContent = "";
  problem.textContent = reply.error ?? "";
  button.disabled = false;
  if (reply.link) location.assign(reply.link);
  else code.focus();
}

document.getElementById("start-form")?.addEventListener("submit", submitNewSite);
