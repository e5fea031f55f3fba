"""Turn the bytes of logs and of users' files into text.

webencodings decodes as a browser does: a byte order mark selects UTF-8 or UTF-16, and all other text is UTF-8.  Nothing
is guessed from the content, so a stray byte never changes how the rest of a file is read.  A byte that is not valid
UTF-8 stands for its character in Windows-1252.  That also reads files which are in Windows-1252 throughout.
"""

import codecs
import io
from importlib.resources.abc import Traversable

import webencodings

AS_WINDOWS_1252 = "pcmklog.windows-1252"
"""The name of the error handler."""
UNMARKED = webencodings.Encoding("", webencodings.UTF8.codec_info)
"""UTF-8 without a byte order mark.  Its empty name distinguishes it from UTF-8 with one."""


def _read_as_windows_1252(error: UnicodeError) -> tuple[str, int]:
    """Return the characters for invalid UTF-8.  Invalid UTF-16, and a character that is cut off, stay unknown."""
    assert isinstance(error, UnicodeDecodeError)
    if error.encoding != "utf-8" or "end of data" in error.reason:
        return "\ufffd", error.end
    return error.object[error.start : error.end].decode("cp1252", "replace"), error.end


codecs.register_error(AS_WINDOWS_1252, _read_as_windows_1252)


def make_decoder() -> webencodings.IncrementalDecoder:
    """Return a decoder that takes the bytes of one file in pieces."""
    return webencodings.IncrementalDecoder(UNMARKED, AS_WINDOWS_1252)


def name_marked_encoding(head: bytes) -> str:
    """Return the encoding that the byte order mark of a file selects, or "" if the file has no mark.

    >>> [name_marked_encoding("a".encode(name)) for name in ("utf-8", "utf-8-sig", "utf-16")]
    ['', 'utf-8', 'utf-16le']
    """
    _, encoding = webencodings.decode(head[: len(codecs.BOM_UTF8)], UNMARKED)
    return str(encoding.name)


def decode_text(data: bytes) -> str:
    """Return the text of a whole file."""
    return str(make_decoder().decode(data, final=True))


def read_text_file(file: Traversable) -> str:
    """Return the text of a user's file, with a line feed at the end of each line."""
    return io.StringIO(decode_text(file.read_bytes()), newline=None).read()


def decode_part(data: bytes) -> str:
    r"""Return the text of a line or another part of a bundle's file, from which `bundle/` has removed any mark.

    >>> decode_part(b"k\xf6ln, k\xc3\xb6ln")
    'köln, köln'
    """
    return data.decode("utf-8", AS_WINDOWS_1252)
