// This program prints the public API of the Go package in the given directory, for the compatibility baseline.
package main

import (
	"fmt"
	"go/build"
	"go/importer"
	"go/token"
	"go/types"
	"log"
	"os"
	"strings"
)

func main() {
	build.Default.CgoEnabled = false // Otherwise, importing the net package needs a C compiler.
	pkg, err := importer.ForCompiler(token.NewFileSet(), "source", nil).Import("./" + os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range pkg.Scope().Names() {
		describe(pkg.Name(), pkg.Scope().Lookup(name))
	}
}

func describe(owner string, object types.Object) {
	if !object.Exported() {
		return
	}
	name := owner + "." + object.Name()
	switch object := object.(type) {
	case *types.TypeName:
		describeType(name, object.Type())
	case *types.Func:
		signature := object.Type().(*types.Signature)
		fmt.Println(name, format(signature))
		// Existing calls still compile if a function gains a variadic parameter.
		if signature.Variadic() {
			parameters := typesOf(signature.Params())
			fmt.Println(name, formatFunc(parameters[:len(parameters)-1], signature.Results()))
		}
	case *types.Const:
		fmt.Println(name, format(object.Type()), "=", object.Val().ExactString())
	default:
		fmt.Println(name, format(object.Type()))
	}
}

func describeType(name string, t types.Type) {
	if fields, ok := t.Underlying().(*types.Struct); ok {
		fmt.Println(name, "type struct")
		for field := range fields.Fields() {
			describe(name, field)
		}
	} else {
		fmt.Println(name, "type", format(t.Underlying()))
	}
	if types.Comparable(t) {
		fmt.Println(name, "comparable")
	}
	for owner, receiver := range map[string]types.Type{name: t, "*" + name: types.NewPointer(t)} {
		methods := types.NewMethodSet(receiver)
		for method := range methods.Methods() {
			describe(owner, method.Obj())
		}
	}
}

// format omits the names of parameters, on which callers cannot depend.
func format(t types.Type) string {
	signature, ok := t.(*types.Signature)
	if !ok {
		return types.TypeString(t, (*types.Package).Name)
	}
	parameters := typesOf(signature.Params())
	if last := len(parameters) - 1; signature.Variadic() {
		parameters[last] = "..." + strings.TrimPrefix(parameters[last], "[]")
	}
	return formatFunc(parameters, signature.Results())
}

func formatFunc(parameters []string, results *types.Tuple) string {
	return fmt.Sprintf("func(%s) (%s)", strings.Join(parameters, ", "), strings.Join(typesOf(results), ", "))
}

func typesOf(tuple *types.Tuple) []string {
	names := make([]string, tuple.Len())
	for i := range names {
		names[i] = format(tuple.At(i).Type())
	}
	return names
}
