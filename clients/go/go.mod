module incumbent

go 1.21
