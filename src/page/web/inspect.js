// inspect.js - runs in each document that video/web/inspect.c examines. The file must be one function.

/** Describes this document and its largest visible frame. In doubt, a document is not a login form. */
function inspectDocument() {
  const SIGN_IN = new RegExp(
    "\\b((log|logga?|sign)[ _-]?(in|on)|sso|anmeld(en|ung)|inloggen|aanmelden|connexion|se connecter|accedi|" +
      "iniciar ses(i.n|s.o)|zaloguj|logowanie)\\b|войти|ログイン|サインイン|登录|登入|로그인",
    "i",
  );
  const MARGINS = "header, footer, nav, aside, #header, #footer, .header, .footer, .navbar";
  const FRAMES = "iframe, frame, object, embed";
  const PICTURES = "img, svg, canvas, video, " + FRAMES;
  /** The characters of text that a login page may have, by the evidence for it. */
  const TEXT_MAX = { plain: 200, central: 500, titled: 2000 };
  /** With such evidence, a paragraph counts as one line, because it is probably a legal notice. */
  const LINE_LENGTH = 60;
  const PICTURE_SHARE = 0.3;

  /** @type {(element: Element) => ShadowRoot | undefined} tab.c records the closed ones */
  const shadowOf = (element) => element.shadowRoot ?? Reflect.get(element, Symbol.for("yoke.shadow"));

  /** @type {(root: ParentNode | undefined, found?: Element[]) => Element[]} */
  function descendants(root, found = []) {
    for (const element of root?.querySelectorAll("*") ?? []) {
      found.push(element);
      descendants(shadowOf(element), found);
    }
    return found;
  }

  /** @type {(element: Element | undefined) => Element[]} begins with the element itself */
  const ancestors = (element) =>
    element ? [element, ...ancestors(element.parentElement ?? Reflect.get(element.getRootNode(), "host"))] : [];
  /** @type {(element: Element, selector: string) => boolean} */
  const isWithin = (element, selector) => ancestors(element).some((outer) => outer.matches(selector));
  /** @type {(element: Element) => boolean} */
  const isDrawn = (element) => element.checkVisibility({ visibilityProperty: true, opacityProperty: true });
  /** @type {(element: Element) => boolean} */
  const isPicture = (element) =>
    element.matches(PICTURES) || getComputedStyle(element).backgroundImage.includes("url(");

  /** @type {(element: Element) => {x: number, y: number, share: number}} the centre and size of its part in view */
  function placeOf(element) {
    const box = element.getBoundingClientRect();
    const [left, top] = [Math.max(box.left, 0), Math.max(box.top, 0)];
    const [width, height] = [Math.min(box.right, innerWidth) - left, Math.min(box.bottom, innerHeight) - top];
    const share = width > 2 && height > 2 ? (width * height) / (innerWidth * innerHeight) : 0;
    return { x: left + width / 2, y: top + height / 2, share };
  }

  /** @type {(element: Element) => boolean} false if it is out of view, clipped or behind something opaque */
  function isSeen(element) {
    const { x, y, share } = placeOf(element);
    if (share === 0 || !isDrawn(element)) {
      return false;
    }
    const front = /** @type {Document} */ (element.getRootNode())
      .elementsFromPoint(x, y)
      .filter(isDrawn)
      .find((one) => one === element || isPicture(one) || getComputedStyle(one).backgroundColor.startsWith("rgb("));
    return front === element || getComputedStyle(element).pointerEvents === "none";
  }

  /** @type {(elements: Element[], limit: number, paragraphMax?: number) => boolean} */
  function hasText(elements, limit, paragraphMax = limit > TEXT_MAX.plain ? LINE_LENGTH : Infinity) {
    let length = 0;
    return elements.some((element) => {
      const own = [...element.childNodes, ...(shadowOf(element)?.childNodes ?? [])]
        .filter((node) => node instanceof Text)
        .reduce((sum, node) => sum + Math.min(node.data.replace(/\s+/g, " ").trim().length, paragraphMax), 0);
      length += own && isDrawn(element) && !isWithin(element, "label, button, select, footer") ? own : 0;
      return length > limit;
    });
  }

  /** @type {(part: Element) => boolean} true if it is at the top or bottom edge, with a heading or a list beyond it */
  function isInBar(part) {
    const { y } = placeOf(part);
    const side = Math.sign(innerHeight / 2 - y);
    const beyond = all.filter((one) => !one.closest("form, a") && side * (placeOf(one).y - y) > 20);
    const hasHeading = side > 0 && beyond.some((one) => one.matches("h1, h2") && isDrawn(one));
    return Math.abs(y / innerHeight - 0.5) > 0.35 && (hasHeading || hasText(beyond, 3, 1));
  }

  /** @type {(part: Element) => boolean} true if the document shows little besides this field or frame */
  function isAllContent(part) {
    const { x, y } = placeOf(part);
    const isCentral = Math.abs(x / innerWidth - 0.5) < 0.2 && Math.abs(y / innerHeight - 0.5) < 0.25;
    const dialog = ancestors(part).find(
      (outer) =>
        outer.matches(":modal, [aria-modal=true]") ||
        (isCentral && getComputedStyle(outer).position === "fixed" && placeOf(outer).share > 0.9),
    );
    const others = all.filter((one) => one !== part && (!dialog || ancestors(one).includes(dialog)));
    const textMax = isCentral ? TEXT_MAX.central : TEXT_MAX.plain;
    if (hasText(others, textMax) || (!dialog && (isWithin(part, MARGINS) || isInBar(part)))) {
      return false;
    }
    // The pictures around a central form are decoration.
    const pictures = others.filter((one) => isDrawn(one) && (isCentral ? one.matches(FRAMES) : isPicture(one)));
    return pictures.reduce((sum, one) => sum + placeOf(one).share, 0) < PICTURE_SHARE;
  }

  /** @type {(title: string) => boolean} true for "Sign in to Acme" and "Acme - Login", but not for "Login activity" */
  const isSignInTitle = (title) =>
    title
      .split(/\s[-–—]\s|[|·•‹»/#?]/)
      .map((part) => part.trim().replace(/\sto\s.*|\.\w+$/, ""))
      .some((part) => SIGN_IN.exec(part)?.[0] === part);

  /** @type {(field: HTMLInputElement, isTitled: boolean) => boolean} */
  function asksForLogin(field, isTitled) {
    if (field.type === "password") {
      return true;
    }
    const names = `${field.type} ${field.name} ${field.id} ${field.placeholder} ${field.autocomplete}`;
    if (!/^(text|email|tel) /.test(names) || !/user|login|account|identifier|mail/i.test(names)) {
      return false;
    }
    const words = (field.form ?? field.parentElement)?.innerText ?? "";
    return (
      !/search|filter|newsletter|subscri/i.test(names + words) &&
      (isTitled || /username|^email .*(account|login|identifier)/i.test(names) || SIGN_IN.test(words))
    );
  }

  function isLogin() {
    const [heading] = ["h1", "h2"].flatMap((name) => all.filter((one) => one.matches(name) && isDrawn(one)));
    const headline = heading && isSeen(heading) && !isWithin(heading, MARGINS) ? heading.textContent : "";
    const titles = [document.title, location.pathname, location.hash, headline].join(" | ");
    const isTitled = isSignInTitle(titles);
    const fields = all.filter((one) => one instanceof HTMLInputElement && isDrawn(one) && asksForLogin(one, isTitled));
    if (
      SIGN_IN.test(titles) &&
      fields.some((one) => one.matches("[type=password]")) &&
      !hasText(all, TEXT_MAX.titled)
    ) {
      return true;
    }
    const controls = all.filter(
      (one) =>
        isTitled && (one.matches("form input") || (one.matches("a, button") && SIGN_IN.test(one.textContent ?? ""))),
    );
    return [...fields, ...controls].filter(isSeen).slice(0, 3).some(isAllContent);
  }

  /** @param {Element} frame */
  function describeFrame(frame) {
    const { x, y, share } = placeOf(frame);
    const isInFront = /** @type {Document} */ (frame.getRootNode()).elementFromPoint(x, y) === frame;
    return {
      share: isInFront || !hasText(all, TEXT_MAX.plain) ? share : 0, // otherwise it is a backdrop
      isAllContent: isAllContent(frame),
      origin: frame.hasAttribute("srcdoc") ? "" : /^https?:\/\/[^/]+/.exec(Reflect.get(frame, "src"))?.[0],
    };
  }

  const all = descendants(document);
  const [element] = all
    .filter((one) => one.matches(FRAMES) && isSeen(one))
    .sort((a, b) => placeOf(b).share - placeOf(a).share);
  const facts = {
    scheme: location.protocol,
    status: Reflect.get(performance.getEntriesByType("navigation")[0] ?? {}, "responseStatus"),
    error: location.protocol === "chrome-error:" ? /net::ERR_CERT\w+/i.exec(document.body.innerText)?.[0] : "",
    isLogin: isLogin(),
    frame: element && describeFrame(element),
  };
  return { facts, element };
}
