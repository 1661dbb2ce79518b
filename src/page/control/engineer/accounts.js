// accounts.js - the part Accounts of Set up, links and their QR codes, and everybody's own password.
{
  const ROLES = [["viewer", "Viewer: view only"], ["operator", "Operator: switch, lock, edit presets"], ["admin", "Admin: also Setup (needs all rooms)"]];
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
    return nest(draw("svg", { viewBox: `${-QUIET_ZONE} ${-QUIET_ZONE} ${size} ${size}`, class: "qr-code", role: "img", "aria-label": "QR code of the sign-in link" }),
      draw("path", { d: squares.join("") }));
  }

  // The page's own address is known to work, also behind a proxy; through an ssh tunnel the server knows better.
  function showLink({ name, token, link: serversLink }) {
    const isLocal = (address) => /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(address).hostname);
    const link = isLocal(location.href) ? serversLink : `${location.origin}${location.pathname}#token=${token}`;
    const text = make("p", "link-text", link);
    const copy = button("Copy link", () => {
      getSelection().selectAllChildren(text);
      setText(copy, document.execCommand("copy") ? "Copied" : "Copy the link manually"); // navigator.clipboard needs TLS
    });
    const warning = "A tablet cannot reach this address. Set http.listen in /etc/yoke/control.json (see man yoke-control), then create a new link.";
    openDialog("Sign-in link for " + nameText(name), [
      make("p", "", "Scan the code to sign the tablet in permanently. The link is shown only once; treat it like a password. To test it here, use a private window."),
      isLocal(link) ? make("p", "form-problem", warning) : "", qrPicture(link), text, toolbar(copy)]);
  }

  async function putWithLink(name, body) {
    const answer = await put(name, { ...body, token: true }, `Created a sign-in link for ${nameText(name)}.`);
    if (!answer.error) {
      setTimeout(showLink, 0, answer); // after the dialog that asked has closed and given the focus back
    }
    return answer;
  }

  // Whoever had the old link can have set the password.
  function askForLink(name) {
    const removes = checkbox(accounts.get(name).has_password);
    openDialog(`Create a new sign-in link for ${nameText(name)}?`, [make("p", "", "Any previous link will stop working, and the account will be signed out on all devices."),
      removes.checked ? labelled("Also remove the password (recommended if a device was lost)", removes) : ""],
    "Create link", () => putWithLink(name, removes.checked ? { password: null } : {}));
  }

  // ---- passwords

  // Returns {parts, check(), value()}.
  function passwordFields() {
    const [first, again] = [0, 1].map(() => inputOf({ type: "password", autocomplete: "new-password", required: true }));
    return {
      parts: [labelled("New password", first), labelled("Confirm password", again)],
      check: () => first.value === again.value ? null : pageError("the passwords do not match"),
      value: () => first.value,
    };
  }

  const putPassword = (name, password) => put(name, { password }, `Changed the password for ${nameText(name)}.`);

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
    const hint = make("p", "", `${nameText(name)} will be signed out on all ${isMine(name) ? "other " : ""}devices.`);
    openDialog("Password for " + nameText(name), [account, ...fields.parts, hint], "Save",
      () => fields.check() ?? (isMine(name) ? putOwnPassword : putPassword)(name, fields.value()));
  }

  // Anybody can stand at a wall tablet.
  const ownPassword = byId("menu-tools").appendChild(button("Change password", () => askForPassword(model.me.account)));
  onChange((what) => what === "state" && setHidden(ownPassword, model.me.lasts && !isAdmin()));

  // ---- accounts

  // Asks for role and rooms, then calls save({role, rooms}).
  function askForRights(title, fields, account, save) {
    const role = selectOf(ROLES, account.role);
    const picker = roomPicker("Room access", account.rooms);
    openDialog(title, [...fields, labelled("Role", role), picker.root], "Save",
      () => picker.picked()?.length === 0 ? pageError("select at least one room") : save({ role: role.value, rooms: picker.picked() }));
  }

  function create(isPanel) {
    const field = newNameInput(isPanel ? "Terrace tablet" : "Anna");
    const password = passwordFields();
    field.autocomplete = isPanel ? "off" : "username";
    const fields = [labelled(isPanel ? "Name" : "Username", field), ...(isPanel ? [] : password.parts)];
    askForRights(isPanel ? "New tablet or panel" : "New user", fields, { role: "operator", rooms: null }, (rights) => {
      const name = field.value.trim();
      return checkNewName(accounts, name) ?? password.check() ??
        (isPanel ? putWithLink(name, rights) : put(name, { ...rights, password: password.value() }, `Created account ${nameText(name)}.`));
    });
  }

  const lacksPassword = () => accounts.get(model.me.account)?.has_password === false;

  function hint() {
    if (problem) {
      return ["Cannot load accounts", sentence(problem), "bad"];
    }
    return lacksPassword() ? ["You have no password yet", "Select Password in your row to set one, so that you can sign in again.", "busy"]
      : ["Accounts and permissions", "Users sign in with a password, tablets with a link."];
  }

  setupParts.push({
    step: 4,
    id: "accounts",
    title: "Accounts",
    summary: () => accounts.size > 0 ? count(accounts.size, "account") + (lacksPassword() ? "; yours has no password" : "") : "",
    hint,
    load,
    columns: ["Account", "Role", "Rooms", "Sign-in", ""],
    items: () => inOrder(accounts),
    tools: { "New tablet or panel": () => create(true), "New user": () => create(false) },
    cells: (name) => [nest(make("span"), make("b", "", nameText(name)), isMine(name) ? " (you)" : ""), make("span"), make("span"), make("span"), toolbar(
      button("Password", () => askForPassword(name)),
      button("New link", () => askForLink(name)),
      button("Edit", () => askForRights("Edit " + nameText(name), [], accounts.get(name), (rights) => put(name, rights, `Updated permissions for ${nameText(name)}.`))),
      button("Delete", () => confirmDelete("accounts", name, "The account will be signed out on all devices, and its sign-in link will stop working.")))],
    update([, role, rooms, means, actions], account) {
      setText(role, capitalised(account.role));
      setText(rooms, account.rooms ? fewText(account.rooms.map(nameText)) || "None" : "All");
      setText(means, [account.has_password && "Password", account.has_token && "Link"].filter(Boolean).join(", ") || "Not set");
      [...actions.children].slice(1).forEach((action) => setUsable(action, !isMine(account.name))); // nobody locks themselves out
    },
  });
}
