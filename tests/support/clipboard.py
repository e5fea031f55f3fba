"""Copy from a page through its menus, and read the clipboard."""


def paste(reader):
    """Return the text and the HTML that the clipboard has."""
    reader.allow_pasting()
    return reader.evaluate("""navigator.clipboard.read().then(([item]) => Promise.all(['text/plain', 'text/html']
      .map(async (type) => item.types.includes(type) ? (await item.getType(type)).text() : '')))""")


def copy(reader, tools, form):
    reader.click(f"{tools} summary")
    reader.click(f"{tools} .menu-items button", form)
    return paste(reader)
