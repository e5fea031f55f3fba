"""Take the text out of HTML, XML, RTF and quoted-printable documents."""
