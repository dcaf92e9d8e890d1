module incumbent

go 1.27.0
