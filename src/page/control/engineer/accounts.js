// accounts.js - the part Accounts of Set up, links and their QR codes, and everybody's own password.
{
  const ROLES = [["viewer", "Viewer: only looks"], ["operator", "Operator: switches, locks, keeps salvos"], ["admin", "Admin: with all rooms, also sets up"]];
  const QUIET_ZONE = 4; // white modules around a QR code

  let accounts = new Map();
  let problem = null; // why they could not be read
  let loads = 0;

  const isMine = (name) => name === model.me.account;
  const put = (name, body, text) => saveEdit(text, () => api("PUT", pathOf("accounts", name), body));

  async function load() {
    const mine = ++loads;
    const answer = await api("GET", "/accounts");
    if (mine === loads) {
      problem = answer.error && answer.text;
      accounts = answer.error ? accounts : new Map(answer.accounts.map((account) => [account.id, account]));
      wantRender();
    }
  }

  onChange((what) => (what === "state" || what === "account") && frame.shown?.id === "setup" && load());

  // ---- links

  // qrcode() is the library's (page.mk).
  function qrPicture(text) {
    const code = qrcode(0, "M");
    code.addData(text);
    code.make();
    const range = [...Array(code.getModuleCount()).keys()];
    const size = range.length + 2 * QUIET_ZONE;
    const squares = range.flatMap((y) => range.filter((x) => code.isDark(y, x)).map((x) => `M${x} ${y}h1v1h-1z`));
    return nest(draw("svg", { viewBox: `${-QUIET_ZONE} ${-QUIET_ZONE} ${size} ${size}`, class: "qr-code", role: "img", "aria-label": "The link as a QR code" }),
      draw("path", { d: squares.join("") }));
  }

  // The page's own address is known to work, also behind a proxy; through an ssh tunnel the server knows better.
  function showLink({ name, token, link: serversLink }) {
    const isLocal = (address) => /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(address).hostname);
    const link = isLocal(location.href) ? serversLink : `${location.origin}${location.pathname}#token=${token}`;
    const text = make("p", "link-text", link);
    const copy = button("Copy the link", () => {
      getSelection().selectAllChildren(text);
      setText(copy, document.execCommand("copy") ? "Copied" : "Copy it by hand"); // navigator.clipboard needs TLS
    });
    const warning = "A tablet cannot reach this address. Set http.listen in /etc/yoke/control.json (see man yoke-control), then make a new link.";
    openDialog("Link of " + nameText(name), [
      make("p", "", "Scan it with the tablet, which then stays signed in. Keep it like a password. It is shown only this once. To try it here, use a private window."),
      isLocal(link) ? make("p", "form-problem", warning) : "", qrPicture(link), text, toolbar(copy)]);
  }

  async function putWithLink(name, body) {
    const answer = await put(name, { ...body, token: true }, `${nameText(name)} has a new link.`);
    if (!answer.error) {
      setTimeout(showLink, 0, answer); // after the dialog that asked has closed and given the focus back
    }
    return answer;
  }

  // Whoever had the old link can have set the password.
  function askForLink(name) {
    const removes = checkbox(accounts.get(name).has_password);
    openDialog(`New link for ${nameText(name)}?`, [make("p", "", "An older link stops working, and the account is signed out everywhere."),
      removes.checked ? labelled("Remove its password too, as after a theft", removes) : ""],
    "Make the link", () => putWithLink(name, removes.checked ? { password: null } : {}));
  }

  // ---- passwords

  // Returns {parts, check(), value()}.
  function passwordFields() {
    const [first, again] = [0, 1].map(() => inputOf({ type: "password", autocomplete: "new-password", required: true }));
    return {
      parts: [labelled("New password", first), labelled("The same again", again)],
      check: () => first.value === again.value ? null : pageError("the two passwords differ; type them again"),
      value: () => first.value,
    };
  }

  const putPassword = (name, password) => put(name, { password }, `${nameText(name)} has a new password.`);

  // A new password ends all sessions of the account, so the page signs in again. A session that lasted goes on lasting.
  async function putOwnPassword(name, password) {
    disconnect("connecting");
    const answer = await putPassword(name, password);
    if (!answer.error) {
      await api("POST", "/session", { name, password, ...(model.me.lasts && { panel: model.me.panel ?? name }) });
    }
    connect();
    return answer;
  }

  function askForPassword(name) {
    const fields = passwordFields();
    const account = inputOf({ value: name, autocomplete: "username", hidden: true }); // for password managers
    const hint = make("p", "", `${nameText(name)} is signed out everywhere${isMine(name) ? " else" : ""}.`);
    openDialog("Password of " + nameText(name), [account, ...fields.parts, hint], "Save",
      () => fields.check() ?? (isMine(name) ? putOwnPassword : putPassword)(name, fields.value()));
  }

  // Anybody can stand at a wall tablet.
  const ownPassword = byId("menu-tools").appendChild(button("Change my password", () => askForPassword(model.me.account)));
  onChange((what) => what === "state" && setHidden(ownPassword, model.me.lasts && !isAdmin()));

  // ---- accounts

  // Asks for role and rooms, then calls save({role, rooms}).
  function askForRights(title, fields, account, save) {
    const role = selectOf(ROLES, account.role);
    const picker = roomPicker("May see and use", account.rooms);
    openDialog(title, [...fields, labelled("Role", role), picker.root], "Save",
      () => picker.picked()?.length === 0 ? pageError("tick at least one room") : save({ role: role.value, rooms: picker.picked() }));
  }

  function create(isPanel) {
    const field = newNameInput(isPanel ? "Terrace tablet" : "Anna");
    const password = passwordFields();
    field.autocomplete = isPanel ? "off" : "username";
    const fields = [labelled("Name", field), ...(isPanel ? [] : password.parts)];
    askForRights(isPanel ? "New tablet or panel" : "New person", fields, { role: "operator", rooms: null }, (rights) => {
      const name = field.value.trim();
      return checkNewName(accounts, name) ?? password.check() ??
        (isPanel ? putWithLink(name, rights) : put(name, { ...rights, password: password.value() }, `${nameText(name)} can sign in now.`));
    });
  }

  const lacksPassword = () => accounts.get(model.me.account)?.has_password === false;

  function hint() {
    if (problem) {
      return ["The accounts cannot be read", sentence(problem), "bad"];
    }
    return lacksPassword() ? ["You have no password yet", "Press Password in your row, so that you can sign in again.", "busy"]
      : ["Who may do what", "A person signs in with a password, a tablet with a link."];
  }

  setupParts.push({
    step: 4,
    id: "accounts",
    title: "Accounts",
    summary: () => accounts.size > 0 ? count(accounts.size, "account") + (lacksPassword() ? ", yours without a password" : "") : "",
    hint,
    load,
    columns: ["Account", "Role", "Rooms", "Signs in with", ""],
    items: () => inOrder(accounts),
    tools: { "New tablet or panel": () => create(true), "New person": () => create(false) },
    cells: (name) => [nest(make("span"), make("b", "", nameText(name)), isMine(name) ? " (you)" : ""), make("span"), make("span"), make("span"), toolbar(
      button("Password", () => askForPassword(name)),
      button("New link", () => askForLink(name)),
      button("Change", () => askForRights("Change " + nameText(name), [], accounts.get(name), (rights) => put(name, rights, `${nameText(name)} has these rights now.`))),
      button("Delete", () => confirmDelete("accounts", name, "It is signed out everywhere, and its link stops working.")))],
    update([, role, rooms, means, actions], account) {
      setText(role, capitalised(account.role));
      setText(rooms, account.rooms ? fewText(account.rooms.map(nameText)) || "None" : "All");
      setText(means, [account.has_password && "Password", account.has_token && "Link"].filter(Boolean).join(", ") || "Nothing yet");
      [...actions.children].slice(1).forEach((action) => setUsable(action, !isMine(account.name))); // nobody locks themselves out
    },
  });
}
