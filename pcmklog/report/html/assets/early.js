/* Runs before the body is parsed, so that only one incident is laid out.  Without it the page is a plain document. */
document.documentElement.classList.add("live");
