// sign_out.js - signing out. A shared panel asks first, because anybody can press its buttons.

async function signOut() {
  await frame.activity?.end();
  const answer = await api("DELETE", "/session");
  if (answer.error && answer.error !== "sign-in") {
    return answer;
  }
  location.reload();
  return {};
}

async function pressSignOut() {
  if (model.me.lasts && model.status !== "signed-out") {
    const needed = model.me.has_password ? "the password or a sign-in link" : "a sign-in link from an admin";
    const understood = Object.assign(checkbox(), { required: true });
    openDialog(
      "Sign out this device?",
      [
        make("p", "", `It will stop working until somebody signs it in again with ${needed}.`),
        labelled("I can sign it in again", understood),
      ],
      "Sign out",
      signOut,
      "danger",
    );
    return;
  }
  const answer = await signOut();
  if (answer.error) {
    say("Sign-out failed", sentence(answer.text), "bad");
  }
}
