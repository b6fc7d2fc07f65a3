package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A builder compiles test packages into programs. Go refuses to overlay the files of a dependency, so the packages that
// need one of our stand-ins get a go.mod of their own, which replaces a module by a folder with that stand-in.
type builder struct {
	folder   string
	modFiles map[flavour]string
}

// A program holds the tests of one package. They expect to run in the folder of their sources.
type program struct {
	testPackage
	path, sources string
}

func (b *builder) compile(p testPackage) (program, error) {
	options, err := b.options(p.flavour)
	if err != nil {
		return program{}, err
	}
	built := program{testPackage: p, path: filepath.Join(b.folder, "programs", p.name+".test")}
	if built.sources, err = goCommand("list", options, "-f={{.Dir}}", p.importPath); err != nil {
		return program{}, err
	}
	_, err = goCommand("test", options, "-c", "-vet=off", "-o", built.path, p.importPath)
	return built, err
}

func (b *builder) options(f flavour) (string, error) {
	var err error
	switch {
	case f == blackBox || f == onHarness:
		return "-tags=e2e", nil
	case b.modFiles[f] != "":
	case f == withIntegration:
		b.modFiles[f], err = b.replace(etcdTests, "integration", writeEtcdTests)
	case f == withEmbed:
		b.modFiles[f], err = b.replace("go.etcd.io/etcd/server/v3", "embed", writeEtcdServer)
	}
	return "-modfile=" + b.modFiles[f], err
}

// replace returns a go.mod in which a module is replaced by what write puts into a new folder.
func (b *builder) replace(module, name string, write func(original, folder string) error) (string, error) {
	folder, modFile := filepath.Join(b.folder, name), filepath.Join(b.folder, name+".mod")
	if _, err := goCommand("mod", "download", module); err != nil {
		return "", err
	}
	original, err := goCommand("list", "-m", "-f={{.Dir}}", module)
	if err != nil {
		return "", err
	}
	err = errors.Join(os.RemoveAll(folder), write(original, folder),
		copyFile("go.mod", modFile), copyFile("go.sum", filepath.Join(b.folder, name+".sum")))
	if err == nil {
		_, err = goCommand("mod", "edit", "-replace", module+"="+folder, modFile)
	}
	return modFile, err
}

func writeEtcdTests(original, folder string) error {
	framework := filepath.Join(folder, "framework", "integration")
	return errors.Join(os.CopyFS(folder, os.DirFS(original)), os.RemoveAll(framework), os.CopyFS(framework, os.DirFS("integration")))
}

func writeEtcdServer(original, folder string) error {
	return errors.Join(os.CopyFS(filepath.Join(folder, "embed"), os.DirFS("embed")),
		copyFile(filepath.Join(original, "go.mod"), filepath.Join(folder, "go.mod")))
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o644)
}

func goCommand(arguments ...string) (string, error) {
	command := exec.Command("go", arguments...)
	command.Stderr = os.Stderr
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(arguments, " "), err)
	}
	return strings.TrimSpace(string(output)), nil
}
