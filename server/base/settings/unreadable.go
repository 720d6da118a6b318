package settings

import (
	"errors"
	"io/fs"
)

// whyUnreadable describes the error of reading a file with a secret. Such a file is often root's, with the mode 600.
func whyUnreadable(err error) string {
	if !errors.Is(err, fs.ErrPermission) {
		return err.Error()
	}
	return err.Error() + "; let the server's user read it, for example with chgrp to that user's group, and chmod 640"
}
