"""Files that hold other files: archives, mails, office documents and texts in sections."""
