package incumbent_test

import (
	"context"
	"errors"
	"os"
	"regexp"
	"testing"
	"time"

	"incumbent"
)

func together(loops ...incumbent.WorkE) incumbent.WorkE {
	return func(ctx context.Context, term incumbent.Term) error {
		ctx, cancel := incumbent.WithCancel(ctx)
		defer cancel()
		results := make(chan error)
		for _, loop := range loops {
			go func(loop incumbent.WorkE) { results <- loop(ctx, term) }(loop)
		}
		var failure error
		for range loops {
			if err := <-results; err != nil && failure == nil {
				failure = err
				cancel() // When one loop fails, stop the others and wait for them.
			}
		}
		return failure
	}
}

func TestFailingLoopStopsAndAwaitsTheOther(t *testing.T) {
	failure := errors.New("out of order")
	var stoppedTerm int64
	work := together(func(ctx context.Context, term incumbent.Term) error {
		<-ctx.Done()
		stoppedTerm = term.Number
		return ctx.Err()
	}, func(context.Context, incumbent.Term) error {
		return failure
	})

	err := work(incumbent.NewTestTerm(context.Background(), 7, time.Minute))

	if err != failure || stoppedTerm != 7 {
		t.Errorf("got the error %v, and the other loop stopped under term %d", err, stoppedTerm)
	}
}

func TestReadmeShowsTheTestedRecipe(t *testing.T) {
	recipeIn := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(regexp.MustCompile(`(?ms)^func together.*?^}`).Find(text))
	}
	if recipeIn("README.md") != recipeIn("readme_test.go") {
		t.Error("the function together differs between README.md and readme_test.go")
	}
}
