package source

import "github.com/nacre-server/nacre/cli/internal/command"

// OpenInput is like Open, but also reads an archive from a pipe or, if path is -, from standard input.
func OpenInput(env *command.Env, path string, o Options) (*Source, error) {
	path, err := env.InputFile(path)
	if err != nil {
		return nil, err
	}
	return Open(path, o)
}
